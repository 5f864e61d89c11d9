using System.Buffers;
using System.IO.Pipelines;

namespace Keelson.NodeAgent.Logs;

/// <summary>Copies a container's log (kubernetes, pkg/kubelet/kuberuntime/logs/logs.go).</summary>
/// <param name="path">Its file, which rotation replaces.</param>
/// <param name="time">Times the polling while the log is followed.</param>
internal sealed class ContainerLogReader(string path, LogSelection options, TimeProvider time)
{
    private const int BlockBytes = 64 * 1024;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private long _bytesLeft = options.LimitBytes ?? long.MaxValue;

    /// <param name="output">Is flushed whenever the log has no more.</param>
    /// <param name="isRunning">Called when following reaches the end of the file.</param>
    /// <param name="cancellation">The reader has gone.</param>
    public async Task CopyAsync(PipeWriter output, Func<Task<bool>> isRunning, CancellationToken cancellation)
    {
        bool isLast = !options.Follows;
        FileStream file = Open();
        try
        {
            file.Position = options.TailLines is { } lines ? FindTail(file, lines) : 0;
            while (true)
            {
                // Nothing is written after a container has ended: one more read gets the rest.
                bool wasRunning = !isLast && await isRunning();
                await CopyLinesAsync(file, output, cancellation);
                if (!wasRunning || _bytesLeft <= 0)
                {
                    return;
                }

                if (WasReplaced(file))
                {
                    await CopyLinesAsync(file, output, cancellation);
                    await file.DisposeAsync();
                    file = Open();
                    continue;
                }

                await Task.Delay(PollInterval, time, cancellation);
            }
        }
        finally
        {
            await file.DisposeAsync();
        }
    }

    /// <summary>Where the last lines begin.</summary>
    internal static long FindTail(Stream file, long lines)
    {
        byte[] block = new byte[BlockBytes];
        long end = file.Length;
        long found = 0;
        for (long start = end; start > 0;)
        {
            int count = (int)Math.Min(BlockBytes, start);
            start -= count;
            file.Position = start;
            file.ReadExactly(block, 0, count);
            for (int index = count - 1; index >= 0; index--)
            {
                // The final newline does not start another line.
                if (block[index] == (byte)'\n' && start + index + 1 < end && ++found == lines)
                {
                    return start + index + 1;
                }
            }
        }

        return lines == 0 ? end : 0;
    }

    private FileStream Open() =>
        new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, BlockBytes);

    /// <summary>Whether the log's path now leads to another file.</summary>
    private bool WasReplaced(FileStream file)
    {
        string own = $"/proc/self/fd/{file.SafeFileHandle.DangerousGetHandle()}";
        return File.Exists(path) && new FileInfo(own).LinkTarget != path;
    }

    /// <summary>Copies whole lines up to the file's present end.</summary>
    private async Task CopyLinesAsync(FileStream file, PipeWriter output, CancellationToken cancellation)
    {
        PipeReader reader = PipeReader.Create(file, new StreamPipeReaderOptions(leaveOpen: true));
        long position = file.Position;
        while (_bytesLeft > 0)
        {
            ReadResult read = await reader.ReadAsync(cancellation);
            long taken = 0;
            while (read.Buffer.Slice(taken).PositionOf((byte)'\n') is { } end && _bytesLeft > 0)
            {
                var line = read.Buffer.Slice(read.Buffer.GetPosition(taken), read.Buffer.GetPosition(1, end));
                Write(line.IsSingleSegment ? line.FirstSpan : line.ToArray(), output);
                taken += line.Length;
            }

            position += taken;
            reader.AdvanceTo(read.Buffer.GetPosition(taken), read.Buffer.End);
            await output.FlushAsync(cancellation);
            if (read.IsCompleted)
            {
                break;
            }
        }

        await reader.CompleteAsync();
        // A line without an end is read again when there is more of it.
        file.Position = position;
    }

    private void Write(ReadOnlySpan<byte> bytes, PipeWriter output)
    {
        if (!LogLine.TryRead(bytes, out LogLine line) || line.At < options.Since)
        {
            return;
        }

        if (options.HasTimes)
        {
            Write(output, line.Time);
            Write(output, " "u8);
        }

        Write(output, line.Text);
    }

    private void Write(PipeWriter output, ReadOnlySpan<byte> bytes)
    {
        int count = (int)Math.Min(bytes.Length, _bytesLeft);
        output.Write(bytes[..count]);
        _bytesLeft -= count;
    }
}
