namespace Keelson.ApiServer.ChangeLog;

/// <summary>What a change did to its object. The numbers are stored.</summary>
internal enum ChangeAction
{
    Created = 0,
    Updated = 1,

    /// <summary>The object was marked for deletion, and waits for its grace period or its finalizers.</summary>
    Deleting = 2,
    Deleted = 3,
}
