using System.Security.Authentication;

namespace Keelson.Rpc.Certificates;

/// <summary>None of the trusted CAs has signed the other side's certificate.</summary>
internal sealed class UnknownAuthorityException(string message) : AuthenticationException(message);
