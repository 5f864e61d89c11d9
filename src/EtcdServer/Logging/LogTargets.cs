using Keelson.StoreServer.Logging;

namespace Keelson.EtcdServer.Logging;

/// <summary>--log-outputs: writes every line to each output.</summary>
public sealed class LogTargets : Stream
{
    private readonly List<(Stream Stream, JournalLines? Journal)> _streams = [];
    private readonly List<LogFile> _files = [];

    private LogTargets()
    {
    }

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Whether an output is the path of a file.</summary>
    public static bool IsFile(string output) => output is not ("default" or "stderr" or "stdout");

    /// <param name="outputs">default, stderr, stdout or paths.</param>
    /// <param name="rotation">When a file is replaced, as --log-rotation-config-json has it; null: never.</param>
    /// <param name="time">For the names of rotated files.</param>
    /// <exception cref="IOException">A file cannot be written.</exception>
    public static LogTargets Open(IEnumerable<string> outputs, string? rotation, TimeProvider time)
    {
        LogRotation? rules = rotation is null ? null : LogRotation.Parse(rotation, out _);
        var targets = new LogTargets();
        try
        {
            foreach (string output in outputs.Distinct())
            {
                if (IsFile(output))
                {
                    targets._files.Add(new LogFile(output, rules, time));
                }
                else
                {
                    targets._streams.Add(output == "stdout"
                        ? (Console.OpenStandardOutput(), JournalLines.For(descriptor: 1))
                        : (Console.OpenStandardError(), JournalLines.For(descriptor: 2)));
                }
            }

            return targets;
        }
        catch
        {
            targets.Dispose();
            throw;
        }
    }

    /// <summary>An output that cannot be written stops neither the server nor the others.</summary>
    public override void Write(ReadOnlySpan<byte> buffer)
    {
        foreach ((Stream stream, JournalLines? journal) in _streams)
        {
            try
            {
                stream.Write(journal is null ? buffer : journal.Mark(buffer));
            }
            catch (IOException)
            {
                // The output is redirected to a file on a full disk, or to a terminal that was closed.
            }
        }

        foreach (LogFile file in _files)
        {
            try
            {
                file.Write(buffer);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                // The disk may have space again for the next line.
            }
        }
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Flush() => _streams.ForEach(static stream => stream.Stream.Flush());

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _streams.ForEach(static stream => stream.Stream.Dispose());
            _files.ForEach(static file => file.Dispose());
        }

        base.Dispose(disposing);
    }
}
