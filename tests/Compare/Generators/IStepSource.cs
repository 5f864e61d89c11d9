using System.Text.Json.Nodes;
using Keelson.Compare.Cases;

namespace Keelson.Compare.Generators;

/// <summary>The requests of one case, each of which may depend on earlier responses.</summary>
internal interface IStepSource
{
    /// <summary>Call <see cref="Observe"/> after each.</summary>
    IEnumerable<Step> Make();

    void Observe(Step step, JsonNode response);
}
