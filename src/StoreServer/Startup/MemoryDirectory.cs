using Keelson.Base.Seams;
using Keelson.Store.Host.Disk;
using Keelson.StoreServer.Membership;

namespace Keelson.StoreServer.Startup;

/// <summary>The directory of a member that lives in memory, and so keeps nothing for people.</summary>
internal sealed class MemoryDirectory(IDisk disk) : IMemberDirectory, IMemberNotes
{
    private readonly System.Collections.Concurrent.ConcurrentDictionary<string, string[]> _notes = new();

    public string Path => "";

    public void Use(Action<IDisk> work) => work(disk);

    public StoreContent ReadContent() => StoreContent.Of(disk);

    public string? FindLostHalf() => null;

    public void KeepCopy(IDisk store, string cause)
    {
        // Nobody could open a copy in memory.
    }

    public void Vacate(string? lostWrites) => DamagedFiles.SetAllAside(disk);

    public string[]? Read(string name) => _notes.GetValueOrDefault(name);

    public void Write(string name, params string[] lines) => _notes[name] = lines;

    public void WriteUnsynced(string name, string line) => Write(name, line);

    public void Delete(string name) => _notes.TryRemove(name, out _);
}
