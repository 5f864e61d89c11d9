using System.Buffers.Binary;
using System.Formats.Tar;
using System.Globalization;
using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace Keelson.Machines.Plans;

/// <summary>A Debian package or a tarball with the program for one architecture.</summary>
/// <param name="Architecture">As Debian names it.</param>
/// <param name="Hash">The file's SHA-256, in hexadecimal.</param>
internal sealed record ReleaseFile(string Architecture, bool IsPackage, string Hash, long Bytes)
{
    public static string OwnArchitecture =>
        RuntimeInformation.ProcessArchitecture == System.Runtime.InteropServices.Architecture.Arm64 ? "arm64" : "amd64";

    private static ReadOnlySpan<byte> PackageStart => "!<arch>\n"u8;

    /// <exception cref="IOException">The file is no whole package or tarball of Keelson.</exception>
    public static ReleaseFile Inspect(string path)
    {
        const int HeaderBytes = 20;
        byte[] header = new byte[HeaderBytes];
        bool isPackage = ReadProgram(path, program => program.ReadExactly(header));
        return new ReleaseFile(ArchitectureOf(header, path), isPackage, HashOf(path), new FileInfo(path).Length);
    }

    /// <exception cref="IOException">The file is no whole package or tarball of Keelson.</exception>
    public static void Unpack(string path, string target) =>
        ReadProgram(path, program => FileReplacement.WriteProgram(target, program));

    public static string HashOf(string path)
    {
        using FileStream file = File.OpenRead(path);
        return Convert.ToHexStringLower(SHA256.HashData(file));
    }

    public static bool IsHash(string text) =>
        text.Length == 2 * SHA256.HashSizeInBytes && text.All(char.IsAsciiHexDigitLower);

    /// <summary>The field e_machine of elf(5). A script that starts the program counts as this machine's.</summary>
    private static string ArchitectureOf(ReadOnlySpan<byte> header, string path)
    {
        const int MachineOffset = 18, Amd64 = 62, Arm64 = 183;
        if (header.StartsWith("#!"u8))
        {
            return OwnArchitecture;
        }

        int machine = BinaryPrimitives.ReadUInt16LittleEndian(header[MachineOffset..]);
        return (header.StartsWith("\u007fELF"u8), machine) switch
        {
            (true, Amd64) => "amd64",
            (true, Arm64) => "arm64",
            _ => throw new IOException($"the program in {path} is not for Linux on amd64 or arm64"),
        };
    }

    /// <returns>Whether the file is a Debian package.</returns>
    private static bool ReadProgram(string path, Action<Stream> read)
    {
        using FileStream file = File.OpenRead(path);
        try
        {
            bool isPackage = SeekArchive(file);
            using var content = new GZipStream(file, CompressionMode.Decompress);
            using var archive = new TarReader(content);
            string name = isPackage ? "usr/bin/keelson" : "keelson";
            bool isFound = false;

            // GZipStream does not notice a file that is cut short, but the reader does on its way to the next entry.
            while (archive.GetNextEntry() is { } entry)
            {
                if (entry.DataStream is { } program && (entry.Name == name || entry.Name == $"./{name}"))
                {
                    read(program);
                    isFound = true;
                }
            }

            // The checksum of gzip is at its end.
            content.CopyTo(Stream.Null);
            return isFound ? isPackage : throw new InvalidDataException($"it has no file {name}");
        }
        catch (Exception exception) when (exception is InvalidDataException or EndOfStreamException or FormatException)
        {
            throw new IOException(
                $"{path} is damaged, or neither Keelson's .deb nor its .tar.gz: {exception.Message}", exception);
        }
    }

    /// <summary>Goes to the start of the compressed archive: in a package, its member data.tar.gz (deb(5)).</summary>
    /// <returns>Whether the file is a Debian package.</returns>
    private static bool SeekArchive(FileStream file)
    {
        const int HeaderBytes = 60, SizeOffset = 48, SizeBytes = 10;
        byte[] header = new byte[HeaderBytes];
        file.ReadExactly(header, 0, PackageStart.Length);
        if (!header.AsSpan().StartsWith(PackageStart))
        {
            file.Position = 0;
            return false;
        }

        for (file.ReadExactly(header); !header.AsSpan().StartsWith("data.tar.gz"u8); file.ReadExactly(header))
        {
            string text = Encoding.ASCII.GetString(header, SizeOffset, SizeBytes);
            long size = long.Parse(text, NumberStyles.AllowTrailingWhite, CultureInfo.InvariantCulture);
            file.Position += size + (size % 2);
        }

        return true;
    }
}
