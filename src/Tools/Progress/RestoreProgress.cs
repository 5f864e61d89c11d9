using Keelson.Hosting.Text;

namespace Keelson.Tools.Progress;

/// <summary>Writes how far a restoration is, synchronously, so that the lines stay in order.</summary>
internal sealed class RestoreProgress(string verb = "restored") : IProgress<(long Done, long Total)>
{
    public void Report((long Done, long Total) value) => Console.Error.WriteLine(
        $"{HumanBytes.Format(value.Done)} of {HumanBytes.Format(value.Total)} {verb}");
}
