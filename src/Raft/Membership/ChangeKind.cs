namespace Keelson.Raft.Membership;

/// <summary>The kind of change to a member.</summary>
public enum ChangeKind
{
    /// <summary>Adds the member as a voter, or makes it one.</summary>
    AddVoter,

    /// <summary>Adds the member as a learner, or makes it one.</summary>
    AddLearner,

    Remove,
}
