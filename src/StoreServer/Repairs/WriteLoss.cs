namespace Keelson.StoreServer.Repairs;

/// <summary>A folder of <see cref="LostWrites"/>, and its note.</summary>
/// <param name="Folder">The full path.</param>
internal sealed record WriteLoss(string Folder, string Cause);
