namespace Keelson.Chaos.Histories;

/// <summary>Ends a history that has failed.</summary>
internal sealed class VerdictException(Verdict verdict, string message) : Exception(message)
{
    public Verdict Verdict => verdict;
}
