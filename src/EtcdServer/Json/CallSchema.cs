namespace Keelson.EtcdServer.Json;

/// <summary>The messages of a call.</summary>
/// <param name="Request">What the client sends.</param>
/// <param name="Response">What the server sends.</param>
/// <param name="IsStream">Whether there may be several messages in one direction or both.</param>
public sealed record CallSchema(MessageSchema Request, MessageSchema Response, bool IsStream);
