namespace Keelson.Chaos.Histories;

/// <summary>What an operator does to a cluster. jepsen-like/README.md describes each, with its variants.</summary>
internal enum StepKind
{
    Found,
    Grow,
    Promote,
    Shrink,
    Move,
    Flags,
    Restart,
    Empty,
    Unmount,
    Image,
    SetBack,
    Backup,
    Restore,
    Force,
    Return,
    Exchange,
    Drill,
    Refound,
}
