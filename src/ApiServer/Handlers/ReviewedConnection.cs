using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.CoreV1;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// Passes exec, attach, port forwarding and proxy requests to webhooks and policies, as the operation CONNECT
/// (apiserver, pkg/endpoints/handlers/rest.go: ConnectResource). What a webhook changes is written back to the request.
/// </summary>
internal sealed class ReviewedConnection(IResourceHandler handler, IAttributesAdmission review) : IResourceHandler
{
    public async ValueTask<Response> HandleAsync(ApiCall call, ServedKind kind)
    {
        HttpRequest request = call.Http.Request;
        var write = new WriteRequest(kind, call.Info.ObjectNamespace, call.Info.Name)
        {
            User = call.User,
            Features = call.Features,
            Warnings = new ResponseWarnings(call.Http),
            Audit = AuditNotes.Of(call.Http),
            Cancellation = call.Cancellation,
        };
        if (call.Info.Verb == "get" && call.Info.Subresource != "proxy" && call.Features.Has(Feature.ConnectVerbWarning)
            && await call.Authorize(call.User, call.Info with { Verb = "create" }, call.Cancellation) is not null)
        {
            // Kubernetes refuses this; here no request fails because a cluster was raised.
            write.Warnings.Add($"Kubernetes 1.35 requires the verb \"create\" for pods/{call.Info.Subresource}");
        }

        ApiDocument options = Read(request, call.Info);
        var attributes =
            new AdmissionAttributes(write, new(kind, call.Info.Subresource), "CONNECT") { Value = options };
        if ((await review.MutateAsync(attributes) ?? await review.ValidateAsync(attributes)) is { } refusal)
        {
            return refusal;
        }

        if (attributes.Value != options)
        {
            Write(attributes.Value, request, call.Info);
        }

        return await handler.HandleAsync(call, kind);
    }

    private static string PrefixOf(RequestInfo info) =>
        (info.Namespace.Length > 0 ? $"/api/v1/namespaces/{info.Namespace}" : "/api/v1")
        + $"/{info.Resource}/{info.Name}/proxy";

    private static ApiDocument Read(HttpRequest request, RequestInfo info)
    {
        (bool input, bool output, bool errors, bool tty) =
            (request.IsTrue("stdin"), request.IsTrue("stdout"), request.IsTrue("stderr"), request.IsTrue("tty"));
        string container = request.Parameter("container");
        request.Path.StartsWithSegments(PrefixOf(info), StringComparison.Ordinal, out PathString rest);
        return (info.Subresource, info.Resource) switch
        {
            ("exec", _) => new PodExecOptions
            {
                Stdin = input,
                Stdout = output,
                Stderr = errors,
                Tty = tty,
                Container = container,
                Command = [.. request.Parameters("command")],
            },
            ("attach", _) => new PodAttachOptions
            {
                Stdin = input,
                Stdout = output,
                Stderr = errors,
                Tty = tty,
                Container = container,
            },
            ("portforward", _) => new PodPortForwardOptions { Ports = [.. PortsOf(request)] },
            (_, "pods") => new PodProxyOptions { Path = rest.Value ?? "" },
            (_, "nodes") => new NodeProxyOptions { Path = rest.Value ?? "" },
            _ => new ServiceProxyOptions { Path = rest.Value ?? "" },
        };
    }

    /// <summary>The node refuses ports that are not numbers.</summary>
    private static IEnumerable<int> PortsOf(HttpRequest request) => request.Parameters("ports")
        .SelectMany(static list => list.Split(','))
        .Select(static text => int.TryParse(text, CultureInfo.InvariantCulture, out int port) ? port : 0);

    private static void Write(ApiDocument options, HttpRequest request, RequestInfo info)
    {
        string? path = (options as PodProxyOptions)?.Path
            ?? (options as NodeProxyOptions)?.Path ?? (options as ServiceProxyOptions)?.Path;
        if (path is not null)
        {
            request.Path = new PathString(PrefixOf(info) + (path is "" or ['/', ..] ? path : $"/{path}"));
            return;
        }

        IEnumerable<(string Name, object Value)> parameters = options switch
        {
            PodExecOptions exec =>
            [
                ("stdin", exec.Stdin), ("stdout", exec.Stdout), ("stderr", exec.Stderr), ("tty", exec.Tty),
                ("container", exec.Container), .. (exec.Command ?? []).Select(static word => ("command", (object)word)),
            ],
            PodAttachOptions attach =>
            [
                ("stdin", attach.Stdin), ("stdout", attach.Stdout), ("stderr", attach.Stderr), ("tty", attach.Tty),
                ("container", attach.Container),
            ],
            _ => (((PodPortForwardOptions)options).Ports ?? []).Select(static port => ("ports", (object)port)),
        };
        request.QueryString = QueryString.Create(parameters.Select(static parameter =>
            KeyValuePair.Create(parameter.Name, Convert.ToString(parameter.Value, CultureInfo.InvariantCulture))));
    }
}
