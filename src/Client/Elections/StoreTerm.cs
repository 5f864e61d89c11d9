namespace Keelson.Client.Elections;

/// <summary>A term of the store that has a leader. The default value means that none is known.</summary>
internal readonly record struct StoreTerm(long Number, StoreLeader Leader);
