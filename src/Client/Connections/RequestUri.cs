using System.Text;
using Keelson.Objects.MetaV1;

namespace Keelson.Client.Connections;

/// <summary>Where requests go: path and query.</summary>
internal static class RequestUri
{
    /// <exception cref="ApiException">The path would be that of other objects than the request means.</exception>
    public static string Of(ApiRequest request)
    {
        if (request.Path.Length > 0)
        {
            return request.Path;
        }

        // Without a name a deletion would be that of all objects in the namespace.
        if (request is { Name.Length: 0, Verb: not (ApiVerb.Create or ApiVerb.DeleteCollection) })
        {
            throw Refusal("resource name may not be empty");
        }

        var uri = new UriText(request.Kind, request.Namespace);
        uri.Segment(request.Name);
        uri.Segment(request.Subresource);
        if (request.IsDryRun)
        {
            uri.Parameter("dryRun", "All");
        }

        uri.Parameter("fieldManager", request.FieldManager);
        uri.Parameter("force", request.Force ? "true" : "");
        if (request.Selection is { } selection)
        {
            Select(uri, selection);
        }

        return uri.ToString();
    }

    public static string Of(ListRequest request, bool isWatch)
    {
        var uri = request.Path.Length > 0
            ? new UriText(request.Path)
            : new UriText(request.Kind, request.Namespace);
        uri.Parameter("watch", isWatch ? "true" : "");
        Select(uri, request.Options);
        return uri.ToString();
    }

    private static void Select(UriText uri, ListOptions options)
    {
        uri.Parameter("labelSelector", options.LabelSelector);
        uri.Parameter("fieldSelector", options.FieldSelector);
        uri.Parameter("resourceVersion", options.ResourceVersion);
        uri.Parameter("resourceVersionMatch", options.ResourceVersionMatch);
        uri.Parameter("limit", options.Limit > 0 ? options.Limit.ToString(CultureInfo.InvariantCulture) : "");
        uri.Parameter("continue", options.Continue);
        uri.Parameter("timeoutSeconds", options.TimeoutSeconds?.ToString(CultureInfo.InvariantCulture) ?? "");
        uri.Parameter("allowWatchBookmarks", options.AllowWatchBookmarks ? "true" : "");
        uri.Parameter("sendInitialEvents", options.SendInitialEvents is { } sends ? sends ? "true" : "false" : "");
    }

    /// <summary>What client-go refuses before it sends (rest/request.go), as a server would refuse it.</summary>
    private static ApiException Refusal(string message) =>
        new(new Status { Code = 400, Reason = "BadRequest", Message = message });

    private sealed class UriText
    {
        private readonly StringBuilder _text = new();
        private char _separator = '?';

        public UriText(string path) => _text.Append(path);

        public UriText(KindDescription kind, string ns)
        {
            Segment(kind.Group.Length == 0 ? "api" : "apis");
            Segment(kind.Group);
            Segment(kind.Version);
            if (ns.Length > 0 && kind.IsNamespaced)
            {
                Segment("namespaces");
                Segment(ns);
            }

            Segment(kind.Plural);
        }

        /// <summary>Nothing if the text is empty.</summary>
        public void Segment(string text)
        {
            if (text is "." or "..")
            {
                throw Refusal($"invalid resource name \"{text}\": may not be '{text}'");
            }

            if (text.Length > 0)
            {
                _text.Append('/').Append(Uri.EscapeDataString(text));
            }
        }

        /// <inheritdoc cref="Segment"/>
        public void Parameter(string name, string value)
        {
            if (value.Length > 0)
            {
                _text.Append(_separator).Append(name).Append('=').Append(Uri.EscapeDataString(value));
                _separator = '&';
            }
        }

        public override string ToString() => _text.ToString();
    }
}
