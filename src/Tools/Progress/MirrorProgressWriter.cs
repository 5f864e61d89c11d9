using System.Globalization;
using Keelson.EtcdServer.Mirroring;

namespace Keelson.Tools.Progress;

/// <summary>Writes how far a mirror is: soon after it changed, and not more often than every few seconds.</summary>
internal sealed class MirrorProgressWriter(TextWriter output, TimeProvider time) : IProgress<MirrorProgress>
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private long? _written;
    private string _last = "";

    public void Report(MirrorProgress value)
    {
        string line = Format(value);
        if (line != _last && (_written is null || time.GetElapsedTime(_written.Value) >= Interval))
        {
            _written = time.GetTimestamp();
            _last = line;
            output.WriteLine(line);
        }
    }

    public static string Format(MirrorProgress value) => value.Compared is { } compared
        ? string.Create(CultureInfo.InvariantCulture, $"copying: {compared} of {value.Total} keys")
        : $"following: revision {value.Revision}{(value.IsUpToDate ? ", up to date" : "")}"
            + (value.HasSameRevisions ? ", same revisions" : "");
}
