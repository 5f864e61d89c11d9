namespace Keelson.StoreServer.Membership;

/// <summary>
/// The small text files in a member's directory. They can be used while its engine is open. Any thread.
/// </summary>
internal interface IMemberNotes
{
    /// <summary>Null if there is no such note.</summary>
    string[]? Read(string name);

    /// <summary>Writes a note atomically and durably.</summary>
    void Write(string name, params string[] lines);

    /// <summary>Overwrites a note's first line without a sync, so a power failure may undo or garble it.</summary>
    void WriteUnsynced(string name, string line);

    /// <summary>Removes a note durably, if there is one.</summary>
    void Delete(string name);
}
