namespace Keelson.Controllers.Cloud;

/// <summary>How a call to a cloud ended.</summary>
/// <param name="Value">The result, if there is no error.</param>
/// <param name="Error">Null on success.</param>
internal sealed record CloudResult<T>(T? Value, string? Error = null);
