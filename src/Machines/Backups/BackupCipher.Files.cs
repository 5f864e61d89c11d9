using System.Security.Cryptography;
using Keelson.Base.Tasks;

namespace Keelson.Machines.Backups;

/// <summary>Files of backups that may be encrypted. With a cipher, no plain byte of them reaches the disk.</summary>
internal sealed partial class BackupCipher
{
    /// <summary>The plain content of a file, encrypted or not. It can be read at any position.</summary>
    /// <param name="cipher">Null to get any file as it is.</param>
    /// <exception cref="IOException">The key is wrong, or the file is damaged.</exception>
    public static Stream OpenFile(string path, BackupCipher? cipher)
    {
        bool decrypts = cipher is not null && IsEncrypted(path);
        FileStream file = File.OpenRead(path);
        try
        {
            return decrypts ? new Decrypting(file, cipher!) : file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Creates a private file, which is durable afterwards.</summary>
    /// <param name="cipher">Null to write it as it is.</param>
    public static async Task WriteFileAsync(string path, BackupCipher? cipher, Func<Stream, Task> write)
    {
        await using FileStream file = BackupArchive.Create(path);
        if (cipher is null)
        {
            await write(file);
        }
        else
        {
            await using var encrypting = new Encrypting(file, cipher._secrets[0]);
            await write(encrypting);
            encrypting.WriteChunk();
        }

        file.FlushDurably();
    }

    private sealed class Encrypting : ChunkStream
    {
        private readonly FileStream _file;
        private readonly AesGcm _cipher;
        private long _index;
        private int _length;

        public Encrypting(FileStream file, byte[] secret)
        {
            byte[] salt = RandomNumberGenerator.GetBytes(SaltBytes);
            file.Write([.. Magic, .. salt]);
            (_file, _cipher) = (file, CreateCipher(secret, salt));
        }

        public override bool CanWrite => true;

        /// <summary>A chunk that is not full is the last.</summary>
        public void WriteChunk()
        {
            _file.Write(Encrypt(_cipher, _index++, Chunk, _length).Span);
            _length = 0;
        }

        public override void Write(byte[] buffer, int offset, int count)
        {
            for (ReadOnlySpan<byte> rest = buffer.AsSpan(offset, count); !rest.IsEmpty;)
            {
                int taken = Math.Min(rest.Length, ChunkBytes - _length);
                rest[..taken].CopyTo(Chunk.AsSpan(_length));
                rest = rest[taken..];
                _length += taken;
                if (_length == ChunkBytes)
                {
                    WriteChunk();
                }
            }
        }

        protected override void Dispose(bool disposing)
        {
            _cipher.Dispose();
            base.Dispose(disposing);
        }
    }

    private sealed class Decrypting : ChunkStream
    {
        private const int StoredChunkBytes = ChunkBytes + TagBytes;

        private readonly FileStream _file;
        private readonly AesGcm _cipher;
        private (long Index, int Length) _loaded = (-1, 0);

        public Decrypting(FileStream file, BackupCipher keys)
        {
            _file = file;
            byte[] salt = new byte[SaltBytes];
            RandomAccess.Read(file.SafeFileHandle, salt, Magic.Length);
            _cipher = CreateCipher(keys.ChooseSecret(salt, Chunk, ReadChunk(0)), salt);
            (long whole, long rest) = Math.DivRem(file.Length - Magic.Length - SaltBytes, StoredChunkBytes);
            // A file that is cut off fails when its last chunk is read.
            Length = (whole * ChunkBytes) + Math.Max(0, rest - TagBytes);
        }

        public override bool CanRead => true;

        public override bool CanSeek => true;

        public override long Length { get; }

        public override long Position { get; set; }

        public override long Seek(long offset, SeekOrigin origin) => Position = offset + origin switch
        {
            SeekOrigin.Current => Position,
            SeekOrigin.End => Length,
            _ => 0,
        };

        public override int Read(byte[] buffer, int offset, int count)
        {
            (long index, long start) = Math.DivRem(Math.Min(Position, Length), ChunkBytes);
            if (index != _loaded.Index)
            {
                _loaded = (-1, 0);
                int length = ReadChunk(index);
                Decrypt(_cipher, index, Chunk, length);
                _loaded = (index, length);
            }

            int taken = Math.Min(count, _loaded.Length - (int)start);
            Chunk.AsSpan((int)start, taken).CopyTo(buffer.AsSpan(offset));
            Position += taken;
            return taken;
        }

        protected override void Dispose(bool disposing)
        {
            _cipher.Dispose();
            _file.Dispose();
            base.Dispose(disposing);
        }

        /// <returns>The length of its text; negative if not even its tag is there.</returns>
        private int ReadChunk(long index)
        {
            _file.Position = Magic.Length + SaltBytes + (index * StoredChunkBytes);
            return _file.ReadAtLeast(Chunk, Chunk.Length, throwOnEndOfStream: false) - TagBytes;
        }
    }

    /// <summary>Supports nothing that its subclass does not.</summary>
    private abstract class ChunkStream : Stream
    {
        public override bool CanRead => false;

        public override bool CanSeek => false;

        public override bool CanWrite => false;

        public override long Length => throw new NotSupportedException();

        public override long Position
        {
            get => throw new NotSupportedException();
            set => throw new NotSupportedException();
        }

        protected byte[] Chunk { get; } = new byte[ChunkBytes + TagBytes];

        public override void Flush()
        {
        }

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
    }
}
