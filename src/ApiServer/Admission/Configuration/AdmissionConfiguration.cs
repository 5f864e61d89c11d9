using System.Text.Json;

namespace Keelson.ApiServer.Admission.Configuration;

/// <summary>The file of --admission-control-config-file (apiserver, pkg/apis/apiserver/v1).</summary>
internal sealed class AdmissionConfiguration
{
    public List<PluginEntry> Plugins { get; set; } = [];

    /// <summary>Two plugins are older than this format, and their settings may be the whole file.</summary>
    public JsonElement? ImagePolicy { get; set; }

    public JsonElement? PodNodeSelectorPluginConfig { get; set; }

    internal sealed class PluginEntry
    {
        public string Name { get; set; } = "";

        /// <summary>Relative to this file.</summary>
        public string Path { get; set; } = "";

        /// <summary>Takes precedence over the path.</summary>
        public JsonElement? Configuration { get; set; }
    }
}
