using Keelson.Base.Seams;

namespace Keelson.Store.Host.Disk;

/// <summary>A disk that is locked until it is disposed of.</summary>
internal interface IOwnedDisk : IDisk, IDisposable;
