using Keelson.Controllers.Plans;

namespace Keelson.Controllers.Loop;

/// <summary>How far a plan has come, and which of its writes may still follow (<see cref="Write.Group"/>).</summary>
internal sealed class PlanProgress
{
    /// <summary>
    /// The limit per plan, so that one object cannot starve the others. Only changes count: questions and refused
    /// writes come again in the next plan, which would never get past them.
    /// </summary>
    private const int ChangesMax = 500;

    private const int TooManyRequests = 429;

    private readonly HashSet<string> _failedGroups = new(StringComparer.Ordinal);
    private int _changes;

    /// <summary>The worst so far.</summary>
    public Outcome Outcome { get; private set; }

    /// <summary>The first; null if there was none.</summary>
    public ApiException? Refusal { get; private set; }

    /// <summary>No further write may follow.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Those writes of the next batch that are to be sent.</summary>
    public List<Write> Admit(IEnumerable<Write> batch)
    {
        List<Write> admitted = [];
        foreach (Write write in batch.Where(write => write.Group is null || !_failedGroups.Contains(write.Group)))
        {
            HasEnded |= write.Group is null && _failedGroups.Count > 0;
            if (!HasEnded && _changes + admitted.Count >= ChangesMax)
            {
                HasEnded = true;
                Worsen(Outcome.Outdated);
            }

            if (HasEnded)
            {
                break;
            }

            admitted.Add(write);
        }

        return admitted;
    }

    /// <summary>Takes the response to an admitted write.</summary>
    public void Record(Write write, Outcome outcome, ApiException? refusal)
    {
        Worsen(outcome);
        Refusal ??= outcome == Outcome.Refused ? refusal : null;
        if (outcome == Outcome.Done)
        {
            _changes += write.IsReadOnly ? 0 : 1;
        }
        else if (write.Group is null || outcome == Outcome.Lost || refusal?.Code == TooManyRequests)
        {
            // Without a connection, or at an overloaded server, the other groups would fail, too.
            HasEnded = true;
        }
        else
        {
            _failedGroups.Add(write.Group);
        }
    }

    private void Worsen(Outcome outcome)
    {
        if (outcome > Outcome)
        {
            Outcome = outcome;
        }
    }
}
