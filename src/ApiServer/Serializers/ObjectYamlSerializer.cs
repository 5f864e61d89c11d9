using System.Text;
using System.Text.Json;
using Keelson.ApiServer.Requests;
using Keelson.Client.Yaml;

namespace Keelson.ApiServer.Serializers;

/// <summary>Objects in YAML. The names in a list are sorted, but its metadata always follows the items.</summary>
internal sealed class ObjectYamlSerializer(Serializer json) : ConvertingSerializer(json)
{
    private byte[] _head = [];
    private string _itemsName = "";

    public override string ContentType => MediaRange.Yaml;

    protected override void ConvertObject(PooledBuffer output, ReadOnlyMemory<byte> value) =>
        YamlWriter.Write(output, value);

    protected override void ConvertHead(PooledBuffer output, ReadOnlySpan<byte> head)
    {
        _head = head.ToArray();
        JsonElement list = JsonElement.Parse([.. head, .. "]}"u8]);
        _itemsName = list.EnumerateObject().Last().Name;
        YamlWriter.WriteEntries(output, list.EnumerateObject().Where(IsInHead));
    }

    protected override void ConvertItem(PooledBuffer output, ReadOnlyMemory<byte> item)
    {
        Encoding.UTF8.GetBytes(HasItems ? "- " : $"{_itemsName}:\n- ", output);
        YamlWriter.Write(output, item, indent: "- ".Length);
    }

    protected override void ConvertTail(PooledBuffer output, ReadOnlySpan<byte> tail) => YamlWriter.WriteEntries(
        output,
        JsonElement.Parse([.. _head, .. tail]).EnumerateObject()
            .Where(entry => entry.Name == _itemsName ? !HasItems : !IsInHead(entry)));

    private bool IsInHead(JsonProperty entry) =>
        entry.Name != "metadata" && string.CompareOrdinal(entry.Name, _itemsName) < 0;
}
