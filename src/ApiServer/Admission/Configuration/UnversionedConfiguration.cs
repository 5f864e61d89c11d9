namespace Keelson.ApiServer.Admission.Configuration;

/// <summary>The settings of ImagePolicyWebhook and PodNodeSelector, which may share a file.</summary>
internal sealed class UnversionedConfiguration
{
    public ImagePolicySection ImagePolicy { get; set; } = new();

    /// <summary>The allowed labels by namespace, and clusterDefaultNodeSelector.</summary>
    public Dictionary<string, string> PodNodeSelectorPluginConfig { get; set; } = [];

    internal sealed class ImagePolicySection
    {
        public string KubeConfigFile { get; set; } = "";

        /// <summary>Seconds. Zero stands for the default and -1 for none, in the next two as well.</summary>
        public int AllowTTL { get; set; }

        public int DenyTTL { get; set; }

        /// <summary>Milliseconds.</summary>
        public int RetryBackoff { get; set; }

        /// <summary>Whether pods are admitted while the webhook fails.</summary>
        public bool DefaultAllow { get; set; }
    }
}
