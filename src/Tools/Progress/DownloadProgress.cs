using Keelson.Hosting.Text;

namespace Keelson.Tools.Progress;

/// <summary>A progress line that is overwritten; for terminals only.</summary>
internal sealed class DownloadProgress : IProgress<ulong>
{
    private const ulong ReportBytes = 16 << 20;
    private ulong _reported = ulong.MaxValue;

    public void Report(ulong value)
    {
        if (!Console.IsErrorRedirected && (value == 0 || _reported - value >= ReportBytes))
        {
            _reported = value;
            Console.Error.Write($"\r{HumanBytes.Format((long)value)} to go    {(value == 0 ? "\n" : "")}");
        }
    }
}
