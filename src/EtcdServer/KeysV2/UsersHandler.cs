using System.Text;
using Keelson.StoreServer.Serving;
using Microsoft.AspNetCore.Http;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>
/// /v2/auth as etcd answers while there are no users and nobody has enabled it (etcd 3.5, v2http/client_auth.go). The
/// users of the v2 API cannot be created here: those of v3 apply to both.
/// </summary>
internal sealed class UsersHandler(ServedStore store)
{
    private const string RootRole =
        "{\"role\":\"root\",\"permissions\":{\"kv\":{\"read\":[\"/*\"],\"write\":[\"/*\"]}}}";

    private const string ReadOnly = "auth: the v2 API has no users of its own here; manage those of the v3 API";

    /// <param name="path">The request's path below /v2/auth/.</param>
    public async Task HandleAsync(HttpContext context, string path)
    {
        string[] names = path.TrimEnd('/').Split('/');
        bool isList = names.Length == 1 && names[0] != "enable";
        if (!await (isList
            ? V2Response.AllowsAsync(context, "GET")
            : V2Response.AllowsAsync(context, "GET", "PUT", "DELETE")))
        {
            return;
        }

        if (names.Length <= 2)
        {
            context.Response.Headers["X-Etcd-Cluster-Id"] = store.Identity.Cluster.ToString();
        }

        (int status, string text) = names switch
        {
            ["enable"] => Enable(context.Request.Method),
            ["users"] => (StatusCodes.Status200OK, "{\"users\":null}\n"),
            ["roles"] => (StatusCodes.Status200OK, $"{{\"roles\":[{RootRole}]}}\n"),
            [_, _] when !HttpMethods.IsGet(context.Request.Method) => (StatusCodes.Status501NotImplemented, ReadOnly),
            ["users", var user] => (StatusCodes.Status404NotFound, $"auth: User {user} does not exist."),
            ["roles", "root"] => (StatusCodes.Status200OK, RootRole + "\n"),
            ["roles", var role] => (StatusCodes.Status404NotFound, $"auth: Role {role} does not exist."),
            _ => (StatusCodes.Status400BadRequest, "Invalid path"),
        };
        await (status == StatusCodes.Status200OK
            ? V2Response.WriteJsonAsync(context, status, output => output.Write(Encoding.UTF8.GetBytes(text)))
            : V2Response.WriteErrorAsync(context, status, text));
    }

    private static (int Status, string Text) Enable(string method) => method switch
    {
        "GET" => (StatusCodes.Status200OK, "{\"enabled\":false}\n"),
        "PUT" => (StatusCodes.Status409Conflict, "auth: No root user available, please create one"),
        _ => (StatusCodes.Status409Conflict, "auth: already disabled"),
    };
}
