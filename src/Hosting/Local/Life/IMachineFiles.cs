namespace Keelson.Hosting.Local.Life;

/// <summary>
/// A machine's data directory. Paths are relative to it. Each change is atomic, and is durable when its call returns,
/// so a power cut is the same as a kill between two calls.
/// </summary>
internal interface IMachineFiles
{
    /// <summary>The whole path, for messages.</summary>
    string PathOf(string path);

    bool Exists(string path);

    /// <summary>The names of a folder's entries; null if it is no folder.</summary>
    string[]? List(string folder);

    /// <summary>Null if there is no such file.</summary>
    string? Read(string path);

    /// <summary>Replaces a file, and creates its folder.</summary>
    void Write(string path, string text);

    /// <summary>Renames a file or folder, and creates the folder that it goes into.</summary>
    void Move(string from, string to);

    /// <summary>Deletes a file or an empty folder, if it exists. A link or a mount point to a folder stays.</summary>
    void Delete(string path);

    /// <summary>Not atomic.</summary>
    void DeleteTree(string folder);

    /// <summary>Makes the names durable that others have written below a folder.</summary>
    void SyncTree(string folder);

    /// <summary>Locks a file until disposed; null if another process has the lock.</summary>
    IDisposable? TryHold(string lockFile);

    /// <summary>Waits until nobody else changes the record.</summary>
    IDisposable LockRecord();
}
