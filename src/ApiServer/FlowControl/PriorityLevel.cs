namespace Keelson.ApiServer.FlowControl;

/// <summary>What runs and waits at one priority level. It outlives changes of its limits.</summary>
internal sealed class PriorityLevel(string name, LevelLimits limits)
{
    public string Name => name;

    public LevelLimits Limits { get; set; } = limits;

    /// <summary>The seats in use, borrowed ones included.</summary>
    public int Used { get; set; }

    public int Waiting { get; set; }

    /// <summary>How long its recent requests held their seats, on average.</summary>
    public double MeanSeconds { get; set; }

    /// <summary>The flows that have requests, by their schema and distinguisher.</summary>
    public Dictionary<(string Schema, string Distinguisher), RequestFlow> Flows { get; } = [];

    /// <summary>The flows with waiting requests; the one that was served last is at the end.</summary>
    public LinkedList<RequestFlow> Backlog { get; } = new();

    public LevelJournal Journal { get; } = new();

    public int Borrowed => Math.Max(0, Used - Limits.Nominal);

    /// <summary>The level's own seats that are not in use.</summary>
    public int Idle => Math.Max(0, Limits.Nominal - Used);
}
