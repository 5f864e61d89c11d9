using System.Globalization;
using Keelson.EtcdServer.Mirroring;

namespace Keelson.Tools.Progress;

/// <summary>Writes how far a mirror is: soon after it changed, and not more often than every few seconds.</summary>
internal sealed class MirrorProgressWriter(TextWriter output, TimeProvider time) : IProgress<MirrorProgress>
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private long? _written;
    private string _last = "";
    private bool _hadSameRevisions;

    public void Report(MirrorProgress value)
    {
        if (_hadSameRevisions && !value.HasSameRevisions)
        {
            output.WriteLine(
                $"the revisions differ from revision {value.Revision} on, so clients must read their keys again after "
                + "a switch: either one change has exceeded --max-txn-ops, or the destination has had another write");
        }

        _hadSameRevisions = value.HasSameRevisions;
        string line = Format(value);
        if (line != _last && (_written is null || time.GetElapsedTime(_written.Value) >= Interval))
        {
            _written = time.GetTimestamp();
            _last = line;
            output.WriteLine(line);
        }
    }

    public static string Format(MirrorProgress value) => value.Compared is { } compared
        ? (value.IsChecking ? "checking" : "copying")
            + string.Create(CultureInfo.InvariantCulture, $": {compared} of {value.Total} keys")
        : $"following: revision {value.Revision}{(value.IsUpToDate ? ", up to date" : "")}"
            + (value.HasSameRevisions ? ", same revisions" : "");
}
