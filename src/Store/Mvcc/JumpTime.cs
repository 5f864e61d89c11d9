namespace Keelson.Store.Mvcc;

/// <summary>When a restored store makes its <see cref="RevisionJump"/>. The values are stored.</summary>
internal enum JumpTime
{
    /// <summary>No revision can repeat.</summary>
    Never = 0,

    /// <summary>The clients of a migration have lost no writes, and expect the next revision.</summary>
    FirstLock = 1,

    /// <summary>Until then, the store has the revision and the hash of its backup.</summary>
    FirstWrite = 2,
}
