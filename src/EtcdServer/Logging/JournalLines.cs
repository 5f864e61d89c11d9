namespace Keelson.EtcdServer.Logging;

/// <summary>
/// Puts a priority in front of each line for systemd's journal, which strips it (sd-daemon(3)). Otherwise all lines
/// count as information there.
/// </summary>
internal sealed class JournalLines
{
    private bool _isInLine;

    /// <summary>
    /// Child processes inherit the variable, so it must name this exact socket (systemd.exec(5): JOURNAL_STREAM).
    /// </summary>
    /// <param name="descriptor">1 or 2.</param>
    public static JournalLines? For(int descriptor) =>
        Environment.GetEnvironmentVariable("JOURNAL_STREAM")?.Split(':') is [_, var inode]
        && new FileInfo($"/proc/self/fd/{descriptor}").LinkTarget == $"socket:[{inode}]"
            ? new JournalLines()
            : null;

    /// <summary>The text may have several lines, and may end within one.</summary>
    public ReadOnlySpan<byte> Mark(ReadOnlySpan<byte> text)
    {
        var marked = new ArrayBufferWriter<byte>(text.Length + "<0>".Length);
        while (!text.IsEmpty)
        {
            int end = text.IndexOf((byte)'\n') + 1;
            ReadOnlySpan<byte> line = end == 0 ? text : text[..end];
            marked.Write(_isInLine ? [] : PriorityOf(line));
            marked.Write(line);
            _isInLine = end == 0;
            text = text[line.Length..];
        }

        return marked.WrittenSpan;
    }

    /// <summary>Lines without a level say why a program waits or ends, and count as warnings.</summary>
    private static ReadOnlySpan<byte> PriorityOf(ReadOnlySpan<byte> line)
    {
        ReadOnlySpan<byte> json = "{\"level\":\""u8;
        // In the console's format the level is the second column.
        ReadOnlySpan<byte> level = line[(line.StartsWith(json) ? json.Length : line.IndexOf((byte)'\t') + 1)..];
        return level.StartsWith("debug"u8) ? "<7>"u8
            : level.StartsWith("info"u8) ? "<6>"u8
            : level.StartsWith("error"u8) ? "<3>"u8
            : level.StartsWith("fatal"u8) ? "<2>"u8
            : "<4>"u8;
    }
}
