using System.Diagnostics.Metrics;

namespace Keelson.ApiServer.Authentication.Configuration;

/// <summary>When a repeated job last succeeded and last failed, in seconds since 1970.</summary>
internal sealed class LastOutcomes(TimeProvider time)
{
    public const string Success = "success";
    public const string Failure = "failure";

    private long _succeededAt;
    private long _failedAt;

    public void Record(bool isSuccess) =>
        Volatile.Write(ref isSuccess ? ref _succeededAt : ref _failedAt, time.GetUtcNow().ToUnixTimeSeconds());

    /// <summary>An outcome that never occurred has no series.</summary>
    /// <param name="label">The name of the label that has the outcome.</param>
    public IEnumerable<Measurement<long>> Measure(string label, params KeyValuePair<string, object?>[] others)
    {
        (string Outcome, long At)[] both =
            [(Success, Volatile.Read(ref _succeededAt)), (Failure, Volatile.Read(ref _failedAt))];
        return both.Where(static last => last.At > 0)
            .Select(last => new Measurement<long>(last.At, others.Append(new(label, last.Outcome))));
    }
}
