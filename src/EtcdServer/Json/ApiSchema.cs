using System.Collections.Frozen;
using Google.Protobuf.Reflection;
using Keelson.Etcd;

namespace Keelson.EtcdServer.Json;

/// <summary>
/// The messages of etcd's calls as data, so that one piece of code converts all of them. The compiler of the .proto
/// files writes the descriptors. The library's own JSON conversion finds properties by reflection, which a native
/// program does not have.
/// </summary>
public sealed class ApiSchema
{
    private const string Resource = "Keelson.Etcd.descriptors";

    private static readonly Lazy<ApiSchema> Loaded = new(static () =>
    {
        using Stream stream = typeof(EtcdMethods).Assembly.GetManifestResourceStream(Resource)
            ?? throw new InvalidOperationException($"the resource {Resource} is missing in this build");
        return new ApiSchema(FileDescriptorSet.Parser.ParseFrom(stream));
    });

    private readonly Dictionary<string, MessageSchema> _messages = [];
    private readonly Dictionary<string, EnumSchema> _enums = [];
    private readonly FrozenDictionary<string, CallSchema> _calls;

    private ApiSchema(FileDescriptorSet files)
    {
        List<(string Name, DescriptorProto Type)> messages = [.. files.File.SelectMany(static file =>
            file.MessageType.SelectMany(type => WithNested($".{file.Package}.{type.Name}", type)))];
        foreach ((string name, DescriptorProto type) in messages)
        {
            _messages.Add(name, new MessageSchema());
            AddEnums(name, type.EnumType);
        }

        foreach (FileDescriptorProto file in files.File)
        {
            AddEnums($".{file.Package}", file.EnumType);
        }

        foreach ((string name, DescriptorProto type) in messages)
        {
            _messages[name].Complete([.. type.Field.Select(field => (Describe(field), field.JsonName))]);
        }

        _calls = files.File
            .SelectMany(static file => file.Service.Select(service => (file.Package, Service: service)))
            .SelectMany(each => each.Service.Method.Select(method => KeyValuePair.Create(
                $"/{each.Package}.{each.Service.Name}/{method.Name}",
                new CallSchema(
                    _messages[method.InputType], _messages[method.OutputType],
                    method.ClientStreaming || method.ServerStreaming))))
            .ToFrozenDictionary();
    }

    /// <summary>The calls of etcd's API. Loaded when it is first used.</summary>
    public static ApiSchema Etcd => Loaded.Value;

    /// <summary>The paths of all calls.</summary>
    public IEnumerable<string> Methods => _calls.Keys;

    /// <param name="method">Such as <c>/etcdserverpb.KV/Range</c>.</param>
    public CallSchema Of(string method) => _calls[method];

    private static IEnumerable<(string Name, DescriptorProto Type)> WithNested(string name, DescriptorProto type) =>
        type.NestedType.SelectMany(nested => WithNested($"{name}.{nested.Name}", nested)).Prepend((name, type));

    private void AddEnums(string scope, IEnumerable<EnumDescriptorProto> types)
    {
        foreach (EnumDescriptorProto type in types)
        {
            _enums.Add($"{scope}.{type.Name}", new EnumSchema(type));
        }
    }

    private MessageField Describe(FieldDescriptorProto field) =>
        new(field.Name, field.Number, field.Type, field.Label == FieldDescriptorProto.Types.Label.Repeated,
            field.HasOneofIndex)
        {
            Message = _messages.GetValueOrDefault(field.TypeName),
            Enum = _enums.GetValueOrDefault(field.TypeName),
        };
}
