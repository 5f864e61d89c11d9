namespace Keelson.Store;

/// <summary>How a continuous backup stands.</summary>
/// <param name="Lag">For how long there have been writes that a restore would lack; zero if there are none.</param>
/// <param name="Error">Why the last attempt failed, which is being repeated; null if it did not.</param>
public sealed record ContinuousBackupStatus(TimeSpan Lag, string? Error);
