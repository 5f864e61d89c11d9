namespace Keelson.Machines.Status;

/// <summary>Why a machine takes no part in its cluster, as seen from that machine.</summary>
internal sealed record Symptom(SymptomKind Kind, string Text)
{
    /// <summary>How often a guard looks at a machine that has passed its turn.</summary>
    public static TimeSpan Period { get; } = TimeSpan.FromSeconds(10);

    /// <summary>Null if the machine's vote counts, or if its external store has a leader.</summary>
    /// <param name="name">Null for a cluster of one machine.</param>
    public static Symptom? Of(StoreFacts store, string? name)
    {
        if (store.IsExternal)
        {
            return store.Leader is null or "" ? new(SymptomKind.CutOff, "its external store does not work") : null;
        }

        StoreMemberFacts? own = store.Members.FirstOrDefault(member => name is null || member.Name == name);
        if (own is null or { Response.Report: null, Response: not null })
        {
            return new(SymptomKind.Hang, "its store member does not respond");
        }

        if ((own.Error?.Text ?? own.Doubt) is not { } doubt)
        {
            return null;
        }

        StoreMemberFacts[] voters = [.. store.Members.Where(static member => !member.IsLearner)];
        int reached = voters.Count(member => ReferenceEquals(member, own) || member.Error is null);
        return reached * 2 > voters.Length
            ? new(SymptomKind.Failure, $"the vote of its store member does not count: {doubt}")
            : new(SymptomKind.CutOff, "it reaches too few of the store's other members");
    }
}

internal enum SymptomKind
{
    /// <summary>Its process does not act.</summary>
    Hang,

    /// <summary>It responds and reaches the others, and still does not work.</summary>
    Failure,

    /// <summary>It does not reach the others, which its network or their state can explain.</summary>
    CutOff,
}
