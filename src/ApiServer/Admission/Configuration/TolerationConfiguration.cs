using System.Text.Json;

namespace Keelson.ApiServer.Admission.Configuration;

/// <summary>The settings of PodTolerationRestriction, for namespaces without annotations of their own.</summary>
internal sealed class TolerationConfiguration
{
    public JsonElement? Default { get; set; }

    public JsonElement? Whitelist { get; set; }
}
