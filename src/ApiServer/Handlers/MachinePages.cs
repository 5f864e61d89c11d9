using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Handlers;

/// <summary>Serves what the master around this server tells of itself and its cluster. It can only be read.</summary>
/// <param name="respond">Null for a server that is no master's.</param>
internal sealed class MachinePages(Func<string, CancellationToken, Task<byte[]?>>? respond)
{
    public const string Prefix = "keelson/";

    /// <summary>A machine's log and settings. No role opens them, as on a node.</summary>
    private const string SupportPrefix = $"{Prefix}support/";

    /// <summary>Nor these, because they create objects.</summary>
    private const string CheckPrefix = $"{Prefix}check/";

    public async ValueTask<Response> ReadAsync(string path, UserInfo user, CancellationToken cancellation)
    {
        string? command = path.StartsWith(SupportPrefix, StringComparison.Ordinal) ? "logs"
            : path.StartsWith(CheckPrefix, StringComparison.Ordinal) ? "status"
            : null;
        if (command is not null && !user.Groups.Contains(UserInfo.Masters))
        {
            return StatusErrors.Forbidden("", "", "", $"run `keelson {command}` as root on a master");
        }

        try
        {
            if (respond is null || await respond(path[Prefix.Length..], cancellation) is not { } page)
            {
                return StatusErrors.NoSuchPath;
            }

            return new DocumentResponse(page);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return DocumentResponse.OfText(exception.Message, StatusCodes.Status503ServiceUnavailable);
        }
    }
}
