using System.Text;

namespace Keelson.NodeAgent.Logs;

/// <summary>The end of a container's log, without times.</summary>
internal static class ContainerLogTail
{
    /// <summary>Runtimes split longer lines.</summary>
    private const int LineBytesMax = 17 * 1024;

    /// <param name="lines">At most so many of the last lines.</param>
    /// <param name="bytes">At most so many bytes of them; the last ones count.</param>
    public static string Read(string path, int lines, int bytes)
    {
        using var file = new FileStream(
            path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        long start = Math.Max(ContainerLogReader.FindTail(file, lines), file.Length - LineBytesMax - bytes);
        byte[] content = new byte[file.Length - start];
        file.Position = start;
        int length = file.ReadAtLeast(content, content.Length, throwOnEndOfStream: false);
        var text = new MemoryStream();
        for (ReadOnlySpan<byte> left = content.AsSpan(0, length); left.Length > 0;)
        {
            int end = left.IndexOf((byte)'\n') + 1;
            ReadOnlySpan<byte> line = end > 0 ? left[..end] : left;
            left = left[line.Length..];
            if (LogLine.TryRead(line, out LogLine read))
            {
                text.Write(read.Text);
            }
        }

        ReadOnlySpan<byte> all = text.GetBuffer().AsSpan(0, (int)text.Length);
        return Encoding.UTF8.GetString(all.Length > bytes ? all[^bytes..] : all);
    }
}
